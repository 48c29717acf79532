/** The files that a project's authors have written, as opposed to what they have built or installed. */
import { filesNamed, foldersBelow, textIn } from '../../programs/commands/files.ts';

const folderDepthMax = 4;

export const ownFolders = (depth = folderDepthMax): string[] =>
  foldersBelow('.', depth).filter(
    (folder) => !/(^|\/)(vendor|testdata|target|venv|site-packages|__pycache__)(\/|$)/.test(folder),
  );

export const ownFiles = (name: RegExp): string[] => filesNamed(name, ownFolders());

/** The text of such files, without the tests and the client that `skerry init` has written. */
export const ownSource = (name: RegExp): string =>
  ownFiles(name)
    .filter((file) => !/(^|\/)(tests?\/|test_|benches\/|examples\/\w+_client\/)/.test(file))
    .map(textIn)
    .join('\n');
