import { NAVIGATION } from '#cli/docs/navigation';
import { thisEdition } from '#grader/edition';
import { PROJECT_ROOT } from '#grader/root';
import { type Library, readDocuments } from '#tools/site/read-documents';
import { PLAIN } from '#tools/site/small-project';

/** Parses the pages of this checkout. */
export function readOurPages(): Promise<Library> {
  return readDocuments({ root: PROJECT_ROOT, navigation: NAVIGATION, highlight: PLAIN, edition: thisEdition() });
}
