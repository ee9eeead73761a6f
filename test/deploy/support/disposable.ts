// Keeps container engines and the kubelet off machines that matter. The namespaces of machine.ts do not
// confine them: most sysctls and all cgroups belong to the whole kernel.

export function requireDisposableMachine(): void {
  if (process.env.DISPOSABLE_MACHINE === '1') return
  throw new Error(
    'refused: the tests of containers change vm.overcommit_memory, kernel.panic, the cgroups and /var of their host. Set DISPOSABLE_MACHINE=1 on a virtual machine that you discard afterwards. Elsewhere, run: npm run test:deploy -- manifests cron-pods unit',
  )
}
