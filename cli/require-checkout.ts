import { IS_INSTALLED } from '#grader/root';
import { UsageError } from '#grader/usage-error';

/** @throws UsageError in the npm package, which does not have the files for work on TypeKV itself */
export function requireCheckout(option: string): void {
  if (IS_INSTALLED)
    throw new UsageError(
      `${option} works only in a checkout of TypeKV: the npm package does not have the files that it needs.`,
    );
}
