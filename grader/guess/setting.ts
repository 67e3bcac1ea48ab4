/** Whether grades guess. The course file decides, and an edition keeps the setting in its `package.json`. */
import manifest from '../../package.json';

let areOn = (manifest as { typekv?: { guesses?: boolean } }).typekv?.guesses !== false;

export function areGuessesOn(): boolean {
  return areOn;
}

/** Applies to the grades of this process, to the jobs that it starts, and to the editions that it packs. */
export function setGuesses(on: boolean): void {
  areOn = on;
}
