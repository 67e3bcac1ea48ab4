export { isArchive as hasArchiveEnding } from '#teach/class/submissions/unpack';
