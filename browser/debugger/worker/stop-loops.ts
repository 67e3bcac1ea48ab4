import { callInLoops } from '#browser/host/javascript';
import { SPIN_MS, readStack, spinClock } from '#browser/host/watch-loops';
import { describeDeath } from '#grader/run/explain/describe-death';
import { crash } from '#harness/verdict/verdict';
import { SPIN_CPU_SECONDS } from '#harness/workers/pool/protocol';

/** The debugger repeats a run for most moves. So a loop that was stopped before gets only this time. */
const KNOWN_LOOP_MS = 200;

/**
 * Makes an endless loop in the code that is compiled from now on end its run, as a failure with the loop's line. The
 * user can then go through the events before it.
 *
 * @param beats see `SimulationOptions.beats`
 */
export function stopLoops(beats: Record<number, number>, isSolution: (file: string) => boolean): void {
  const spinningMs = spinClock(beats);
  const known = new Set<string | undefined>();
  let lookedAt: number | undefined;
  callInLoops(() => {
    const milliseconds = spinningMs();
    // Finding the loop takes time, so it is done once for each limit.
    const limit = [SPIN_MS, KNOWN_LOOP_MS].find((one) => milliseconds >= one);
    if (limit === undefined || (limit === KNOWN_LOOP_MS && lookedAt === beats[0])) return;
    const stack = readStack(new Error().stack ?? '');
    const spin = describeDeath({ kind: 'spinning', stack }, { isSolution, spinCpuSeconds: SPIN_CPU_SECONDS });
    const loop = spin.cause?.name;
    if (limit === KNOWN_LOOP_MS && !known.has(loop)) return void (lookedAt = beats[0]!);
    known.add(loop);
    const where =
      loop === undefined ? '' : ` It was in the loop that begins at ${loop}, which is very slow or endless.`;
    const message = `The solution ran for ${SPIN_MS / 1000} s without a pause.${where}`;
    throw crash(spin.property, message, { cause: spin.cause, stack: spin.stack });
  });
}
