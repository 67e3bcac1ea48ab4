/**
 * Returns a function that schedules `act` for the next animation frame, and coalesces all calls until then. So a slow
 * page skips frames and stays usable.
 */
export function oncePerFrame(act: () => void): () => void {
  let isWaiting = false;
  return () => {
    if (isWaiting) return;
    isWaiting = true;
    requestAnimationFrame(() => {
      isWaiting = false;
      act();
    });
  };
}
