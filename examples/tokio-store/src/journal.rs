//! The entries of one node, in memory and in a file that only grows.

use std::{collections::HashMap, fmt, io};
use tokio::{fs, io::AsyncWriteExt};

/// The value breaks ties between two writes of the same version. The version 0 stands for no value.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Entry {
    pub version: u64,
    pub value: u64,
}

impl Entry {
    pub fn parse(text: &str) -> Option<Entry> {
        let (version, value) = text.split_once(' ')?;
        Some(Entry { version: version.parse().ok()?, value: value.parse().ok()? })
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        write!(formatter, "{} {}", self.version, self.value)
    }
}

pub struct Journal {
    entries: HashMap<String, Entry>,
    file: fs::File,
    syncs: bool,
}

impl Journal {
    pub async fn open(path: &str, syncs: bool) -> io::Result<Journal> {
        let file = fs::OpenOptions::new().create(true).append(true).open(path).await?;
        // After a crash of the process alone, the file may hold records that have not reached the disk.
        file.sync_all().await?;
        let bytes = fs::read(path).await?;
        let mut entries = HashMap::new();
        // A record that was cut off lacks its full stop. One whose sync has failed leaves zeros behind.
        for record in String::from_utf8_lossy(&bytes).lines().filter_map(|line| line.trim_end_matches('\0').strip_suffix('.')) {
            if let Some((key, Some(entry))) = record.split_once(' ').map(|(key, rest)| (key, Entry::parse(rest))) {
                entries.insert(key.to_owned(), entry);
            }
        }
        Ok(Journal { entries, file, syncs })
    }

    /// Stores an entry if it is newer than that of its key, and returns the newer of the two.
    pub async fn offer(&mut self, key: &str, entry: Entry) -> io::Result<Entry> {
        let stored = self.entries.get(key).copied().unwrap_or_default();
        if entry <= stored {
            return Ok(stored);
        }
        self.file.write_all(format!("\n{key} {entry}.").as_bytes()).await?;
        self.file.flush().await?;
        if self.syncs {
            self.file.sync_data().await?;
        }
        self.entries.insert(key.to_owned(), entry);
        Ok(entry)
    }
}
