import { z } from 'zod';
import { type Guarantee, isName } from './checker.js';

/** The name of a guarantee in a file: one of splitbrain's, or one of a project's own. */
export const guaranteeSchema = z.custom<Guarantee>(isName, {
  error: 'expected the name of a guarantee, in small letters with hyphens',
});
