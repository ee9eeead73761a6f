// The name under which a process connects to members after it has left the cluster. Its own name may
// belong to its successor by then.

const PREFIX = 'hearsay:departed '

export const departedName = (processId: string): string => PREFIX + processId

export const isDepartedName = (name: string): boolean => name.startsWith(PREFIX)
