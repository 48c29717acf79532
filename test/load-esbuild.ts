// esbuild keeps the working directory in which it is first imported, so that must happen before a test enters a temporary one.
import 'esbuild';
