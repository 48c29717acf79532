// Watchers hear of changes, and the process ends when they are closed.
const fs = require('node:fs');

fs.mkdirSync('folder');
const watcher = fs.watch('folder', (event, name) => {
  console.log(event, name);
  if (name !== 'last') return;
  watcher.close();
  fs.watchFile('late', { interval: 5 }, (now) => {
    console.log('size', now.size);
    if (now.size > 0) fs.unwatchFile('late');
    else fs.renameSync('folder/last', 'late');
  });
});
fs.writeFileSync('folder/first', 'text');
fs.renameSync('folder/first', 'folder/last');
