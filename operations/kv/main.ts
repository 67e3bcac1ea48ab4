/** The entry point of `npx typekv kv`. It is bundled into one file that contains no other command. */
import { define, optionRules } from '#operations/commands/kv';
import { main } from '#cli/main';

main(process.argv.slice(2), () => ({ define, optionRules }));
