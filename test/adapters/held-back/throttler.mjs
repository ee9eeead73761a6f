// The Redis storage of Nest's throttler, and the client that it recognises.

export { ThrottlerStorageRedisService } from '@nest-lab/throttler-storage-redis'
export { Redis } from 'ioredis'
