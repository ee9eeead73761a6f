// Tells a container's own file system from a volume.

import { statfsSync, statSync } from 'node:fs'
import { attempt } from './folders.ts'

/** Overlay, aufs, tmpfs and ramfs. */
const TRANSIENT_TYPES = [0x794c7630, 0x61756673, 0x01021994, 0x858458f6]
/** Platforms that set one of these discard the root file system of an instance, whatever its type. */
const PLATFORMS = [
  'KUBERNETES_SERVICE_HOST',
  'AWS_EXECUTION_ENV',
  'CONTAINER_APP_NAME',
  'DYNO',
  'FLY_APP_NAME',
  'K_SERVICE',
  'RAILWAY_ENVIRONMENT_ID',
  'RENDER',
]

/** Whether an existing folder is lost when this instance is replaced. */
export function endsWithContainer(folder: string): boolean {
  if (process.platform !== 'linux') return false
  if (TRANSIENT_TYPES.includes(attempt(() => statfsSync(folder).type) ?? 0)) return true
  const isOnRoot = () => statSync('/').dev === statSync(folder).dev
  return PLATFORMS.some((name) => process.env[name]) && attempt(isOnRoot) === true
}
