import { byId } from '#browser/report/element';
import type { LoadState } from '#operations/cluster/status-page/sample-load';

import { isOff, setOff, setText } from './keyed-list';

/** The button that starts and stops the load, and the counts of its requests. */
export class LoadButton {
  private readonly button = byId<HTMLButtonElement>('load');
  private isRunning = false;

  constructor(change: (action: 'start' | 'stop') => Promise<void>) {
    this.button.title = 'Puts and gets of the raw keys typekv-load/000 to typekv-load/999, for up to 10 minutes';
    this.button.addEventListener('click', () => {
      if (!isOff(this.button)) void change(this.isRunning ? 'stop' : 'start');
    });
  }

  show(load: LoadState): void {
    this.isRunning = load.isRunning;
    setOff(this.button, false);
    setText(this.button, load.isRunning ? 'Stop load' : 'Start load');
    setText(byId('load-state'), describeLoad(load));
    byId('load-state').classList.toggle('failed', load.problem !== null);
  }

  showUnknown(): void {
    setOff(this.button, true);
    setText(byId('load-state'), '');
  }
}

function describeLoad({ answered, unanswered, problem }: LoadState): string {
  if (problem !== null) return `The load has stopped: ${problem}`;
  if (answered + unanswered === 0) return '';
  return `Requests: ${answered.toLocaleString('en')} answered, ${unanswered.toLocaleString('en')} timed out`;
}
