/** Loads and runs a script of the site. Scripts are the only files that a page opened from disk can load. */
export function loadScript(address: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const script = document.createElement('script');
    script.src = address;
    script.onload = () => resolve();
    script.onerror = () => reject(new Error(`${script.src} cannot be loaded.`));
    document.head.append(script);
  });
}
