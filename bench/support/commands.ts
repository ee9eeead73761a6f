// The side of a worker process that `Worker` in processes.ts talks to.

/** Answers each command of the parent with one message, and ends when the parent disconnects. */
export function answerCommands<Name extends string>(
  commands: Record<Name, (...values: never[]) => unknown>,
): void {
  process.on('disconnect', () => process.exit())
  process.on('message', async ([name, ...values]: [Name, ...unknown[]]) => {
    process.send?.({ result: await Reflect.apply(commands[name], undefined, values) })
  })
}
