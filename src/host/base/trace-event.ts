// Names the events of `hearsay trace`, which loads this file without the host.

/** The name of test rumors, which applications do not receive. */
export const TRACE_EVENT = 'hearsay:trace'
