// The entry point `hearsay/node`: sockets, cipher, names and addresses for a core on Node.js.

export { LEAVE_TIMEOUT_MS } from '../host/leaving.ts'
export {
  type Endpoint,
  type IpKind,
  ipKind,
  parseAddress,
  parseEndpoint,
  parseIp,
  parseNetwork,
} from './address-text.ts'
export { type Advertised, advertiseBound, type MachineAddress } from './advertise.ts'
export { NodeCipher, nonceSource } from './cipher.ts'
export { defaultName, type MakeMachine, type OpenExtras, openNode } from './open-node.ts'
export { type Plan, readOptions } from './options.ts'
export { openRecordedNode } from './record-node.ts'
export { type NameService, type ResolverOptions, seedResolver } from './resolve.ts'
export {
  bindNodeTransport,
  DEFAULT_PORT,
  LAST_DEFAULT_PORT,
  type NodeTransportOptions,
} from './transport.ts'
