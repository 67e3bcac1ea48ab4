/**
 * A function that lets `act` run with the next picture of the screen, once for all calls until then. So a slow page
 * skips pictures, and stays usable.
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
