// Kubernetes with one node, on a machine of its own: the real servers, kubelet and containerd.

import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { requireDisposableMachine } from './disposable.ts'
import type { Images } from './images.ts'
import { kubernetesFiles, TOKEN } from './kubernetes-files.ts'
import { Machine } from './machine.ts'
import { until } from './until.ts'

const ETCD = 'http://127.0.0.1:2379'
const ACCESS = '--kubeconfig=kubeconfig'

/** The servers, in the order in which they start. */
const API = {
  etcd: [
    ...['--data-dir=etcd', '--unsafe-no-fsync', '--listen-peer-urls=http://127.0.0.1:2380'],
    ...[`--listen-client-urls=${ETCD}`, `--advertise-client-urls=${ETCD}`],
  ],
  'kube-apiserver': [
    ...[`--etcd-servers=${ETCD}`, '--cert-dir=certificates', '--token-auth-file=tokens'],
    ...['--authorization-mode=AlwaysAllow', '--service-cluster-ip-range=10.96.0.0/16'],
    ...['--service-account-issuer=https://kubernetes.default.svc'],
    ...[
      '--service-account-key-file=accounts.key',
      '--service-account-signing-key-file=accounts.key',
    ],
    ...[`--advertise-address=${Machine.address}`, '--kubelet-preferred-address-types=InternalIP'],
  ],
}
const MANAGER = [
  ...[ACCESS, '--leader-elect=false', '--authentication-skip-lookup'],
  '--service-account-private-key-file=accounts.key',
]
/** These only read and write objects. Those for volumes would create folders on the host. */
const CONTROLLERS =
  'deployment,replicaset,statefulset,job,disruption,garbagecollector,serviceaccount'
const NODE = {
  'kube-controller-manager': MANAGER,
  'kube-scheduler': [ACCESS, '--leader-elect=false', '--authentication-skip-lookup'],
  coredns: ['-conf', 'Corefile'],
  kubelet: [
    ...[ACCESS, '--config=kubelet.json', '--root-dir=/run/kubelet', '--cert-dir=certificates'],
    ...[`--node-ip=${Machine.address}`, '--hostname-override=node'],
  ],
}

export class Kubernetes {
  readonly #machine: Machine

  constructor(machine: Machine) {
    this.#machine = machine
  }

  /** Starts only etcd and the API server, which leave the host unchanged, with a restricted namespace. */
  async startApi(): Promise<void> {
    await this.#writeFiles()
    this.#serve(API)
    await until(() => this.run('get', '--raw', '/readyz'))
    await this.run('create', 'namespace', 'shop')
    const strict = ['enforce', 'warn'].map(
      (what) => `pod-security.kubernetes.io/${what}=restricted`,
    )
    await this.run('label', 'namespace', 'shop', ...strict)
  }

  /** Also starts the controllers that create pods and compute budgets. No kubelet runs those pods. */
  async startControllers(): Promise<void> {
    await this.startApi()
    this.#serve({ 'kube-controller-manager': [...MANAGER, `--controllers=${CONTROLLERS}`] })
    await this.run('wait', '--for=create', 'serviceaccount/default', '--timeout=5m')
  }

  /** Asks once to evict a pod, where `kubectl` would retry. Resolves with the answer. */
  async evict(name: string, deleteOptions: { dryRun?: ['All'] } = {}): Promise<string> {
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name }, deleteOptions }
    const url = `https://127.0.0.1:6443/api/v1/namespaces/shop/pods/${name}/eviction`
    const words = ['--insecure', '--oauth2-bearer', TOKEN, '--json', JSON.stringify(body), url]
    return (await this.#machine.run('curl', words)).stdout
  }

  /** Resolves when the node is ready and has the images. */
  async start(images: Images, ...names: readonly string[]): Promise<void> {
    requireDisposableMachine()
    const machine = this.#machine
    await this.startApi()
    machine.serve('containerd', ['--config=containerd.toml'])
    const archive = join(machine.folder, 'images.tar')
    await images.save(archive, ...names)
    const containerd = ['--address', '/run/containerd/containerd.sock', '--namespace', 'k8s.io']
    await until(() => machine.run('ctr', [...containerd, 'images', 'import', archive]))
    this.#serve(NODE)
    await this.run('wait', '--for=create', 'node/node', '--timeout=60s')
    await this.run('wait', '--for=condition=Ready', 'node/node', '--timeout=60s')
  }

  async #writeFiles(): Promise<void> {
    const { folder } = this.#machine
    for (const [name, text] of Object.entries(kubernetesFiles(folder))) {
      writeFileSync(join(folder, name), text)
    }
    mkdirSync(join(folder, 'cni'))
    renameSync(join(folder, 'network.conflist'), join(folder, 'cni/network.conflist'))
    await this.#machine.run('openssl', ['genrsa', '-out', 'accounts.key', '2048'])
  }

  #serve(servers: Readonly<Record<string, readonly string[]>>): void {
    for (const [program, words] of Object.entries(servers)) this.#machine.serve(program, words)
  }

  /** Runs `kubectl`; resolves with its output. Rejects if it fails, or warns of something. */
  async run(...words: readonly string[]): Promise<string> {
    const { stdout, stderr } = await this.#machine.run('kubectl', [
      ACCESS,
      '--cache-dir=cache',
      ...words,
    ])
    if (stderr.includes('Warning')) throw new Error(stderr)
    return stdout
  }
}
