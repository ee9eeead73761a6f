// Tells the maps that hearsay keeps for itself from those of the application.

export const PRESENCE_MAP = 'hearsay.presence'

export function isInternalMap(name: string): boolean {
  return name === PRESENCE_MAP
}
