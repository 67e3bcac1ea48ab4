/** Collects the violations of a run, one sentence each. The run continues after the first violation. */
export class Findings {
  readonly messages: string[] = [];

  constructor(private readonly report: (line: string) => void) {}

  add(message: string): void {
    // Skip duplicates: one cause often has many effects, and the run's files record all of them.
    if (this.messages.includes(message)) return;
    this.messages.push(message);
    this.report(`FOUND: ${message}`);
  }
}
