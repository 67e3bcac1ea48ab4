/**
 * The script of the frame that has the workers. The first message is the program of the workers. Each next one has a
 * port, and starts a worker that is connected to it, or is a ping. The page's policy names the hash of this script.
 */
export const FRAME_SCRIPT = `
let program;
addEventListener('message', ({ data, ports: [port] }) => {
  if (program === undefined) program = URL.createObjectURL(new Blob([data], { type: 'text/javascript' }));
  else if (port === undefined) parent.postMessage('pong', '*');
  else {
    const worker = new Worker(program);
    worker.onmessage = ({ data }) => port.postMessage(data);
    worker.onerror = ({ message }) => port.postMessage({ kind: 'broken', message });
    port.onmessage = ({ data }) => (data === 'terminate' ? worker.terminate() : worker.postMessage(data));
  }
});
`;
