/** A child that does what its tasks say: for tests of the pool. */
import { serveTasks } from '#harness/workers/pool/child';

export type Order =
  | { readonly kind: 'answer'; readonly value: string }
  | { readonly kind: 'process id' }
  | { readonly kind: 'fail' }
  | { readonly kind: 'exit'; readonly status: number; readonly lastWords: string }
  /** Ends as if another process had killed it. */
  | { readonly kind: 'be killed' }
  | { readonly kind: 'flood'; readonly bytes: number }
  /** Uses CPU time, and signals an event at regular intervals. */
  | { readonly kind: 'work'; readonly cpuSeconds: number }
  /** Reports once, and then never yields. */
  | { readonly kind: 'spin' }
  /** Counts until the pool abandons the task. */
  | { readonly kind: 'count' };

const SOON_MS = 5;

serveTasks<Order, number, string>(async (order, { abandoned, report, beats }) => {
  switch (order.kind) {
    case 'answer':
      return order.value;
    case 'process id':
      return String(process.pid);
    case 'fail':
      throw new Error('the worker itself is broken');
    case 'exit':
      process.stderr.write(order.lastWords);
      return process.exit(order.status);
    case 'be killed':
      process.kill(process.pid, 'SIGKILL');
      return new Promise(() => undefined);
    case 'flood':
      process.stdout.write('x'.repeat(order.bytes));
      return 'flooded';
    case 'work': {
      const begun = process.cpuUsage();
      while (process.cpuUsage(begun).user < order.cpuSeconds * 1e6) beats[0]!++;
      return 'worked';
    }
    case 'spin':
      report(1);
      await new Promise((resolve) => setTimeout(resolve, SOON_MS));
      for (;;);
    case 'count':
      for (let count = 1; !abandoned(); count++) {
        report(count);
        await new Promise((resolve) => setTimeout(resolve, SOON_MS));
      }
      return 'abandoned';
  }
});
