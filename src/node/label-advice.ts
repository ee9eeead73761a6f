// The caution that follows each advice to set a label.

export const LABEL_CAUTION =
  'adding a label splits a running cluster, and the new part has no shared values: copy them first, as docs/production/change-the-label.md shows'
