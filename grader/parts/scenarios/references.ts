/**
 * Cites the Raft paper as the source of the property that a test checks.
 * @param section for example `section 5.2`
 */
export function paper(section: string): string {
  return `Ongaro & Ousterhout, In Search of an Understandable Consensus Algorithm (2014), ${section}`;
}

export function thesis(section: string): string {
  return `Ongaro, Consensus: Bridging Theory and Practice (2014), ${section}`;
}

export function tidb(section: string): string {
  return `Huang et al., TiDB: A Raft-based HTAP Database (2020), ${section}`;
}

export function percolator(section: string): string {
  return (
    'Peng & Dabek, Large-scale Incremental Processing Using Distributed Transactions and Notifications ' +
    `(2010), ${section}`
  );
}

export function f1(section: string): string {
  return `Rae et al., Online, Asynchronous Schema Change in F1 (2013), ${section}`;
}

export function spanner(section: string): string {
  return `Corbett et al., Spanner: Google's Globally-Distributed Database (2012), ${section}`;
}

/** Cites the MillWheel paper, whose low watermarks correspond to the resolved timestamps of a feed. */
export function millWheel(subject: string): string {
  return `Akidau et al., MillWheel: Fault-Tolerant Stream Processing at Internet Scale (2013), on ${subject}`;
}
