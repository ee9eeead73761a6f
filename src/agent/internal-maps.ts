// Tells the maps that hearsay keeps for itself from those of the application.

export function isInternalMap(name: string): boolean {
  return name === 'hearsay.presence'
}
