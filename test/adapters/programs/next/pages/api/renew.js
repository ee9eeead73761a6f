// Revalidates a page of the Pages Router.

export default async (request, response) => {
  await response.revalidate(request.query.path)
  response.end()
}
