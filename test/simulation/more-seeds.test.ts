/** More seeds, which are too slow for `npm test`. */
import { checkSeeds } from './fixed-seeds.ts';

checkSeeds('2', '3');
