import { CANARIES } from './canaries.ts';
import { expectCaught } from './expect-caught.ts';

expectCaught(CANARIES.filter((_, i) => i % 2 === 0));
