/** The program of `npx typekv kv`. It runs as one compiled file, which has no other command. */
import { define } from '#cli/commands/kv';
import { main } from '#cli/main';

main(process.argv.slice(2), () => ({ define }));
