export { Unreadable } from '#teach/class/submissions/unreadable';
