// The only advice to remove members. The council takes a removal as the end of a process, so removing one
// that runs behind a partition gives a lock two holders. Only its host can tell that from a lost member.

/** `names` are written as the operator has to type them. */
export function removalAdvice(names: readonly string[]): string {
  const proof = names.length > 1 ? 'on their hosts that they have' : 'on its host that it has'
  return `only if you have seen ${proof} stopped for good: hearsay remove ${names.join(' ')}`
}

/** The same for errors, events and the log. A service has no agent that could take the command. */
export function removalSteps(names: readonly string[]): string {
  return `start \`hearsay agent\` with the label, key and join of this cluster unless one runs, and ${removalAdvice(names)}`
}
