/** Starts the page, whose style and program are compressed. The policy of the page knows their hashes. */
import { embedded } from './embedded.ts';

const style = document.createElement('style');
style.textContent = await (await embedded('style')).text();
const program = document.createElement('script');
program.type = 'module';
program.textContent = await (await embedded('program')).text();
document.head.append(style, program);
