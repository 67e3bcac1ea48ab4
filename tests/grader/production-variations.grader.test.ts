/** Goal: the production suite passes with each variation of labs 1 to 4. */
import { describeVariedProduction } from './production-oracle';

describeVariedProduction(1);
