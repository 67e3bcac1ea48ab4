export { filesOfPart, hashOfFiles } from '#teach/class/submissions/take-files';
