/** The groups that `typekv/lab` offers. They run the code of parts, so they lie beside the parts. */
export { type ReadyMade, raftNodes, standaloneStore, stores } from '#grader/parts/scenarios/ready-made';
