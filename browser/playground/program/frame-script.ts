/**
 * The script of the frame that hosts the workers. The first message that the frame receives is the workers' program.
 * Each later message is a ping, or carries a port and starts a worker that is connected to that port. The page's
 * content security policy has the hash of this script.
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
