//! Identifies the build of faxsim that made a run. The model revision rises only once per release, and
//! says nothing about a protocol that a user has compiled in.

use std::fs::File;
use std::io::{self, Read as _};
use std::sync::LazyLock;
use std::{env, fmt};

/// The start of the hash of an executable file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Build(u64);

impl Build {
    /// The build of runs that name none, and of a program that cannot read its own file.
    pub(crate) const UNKNOWN: Self = Self(0);

    pub(crate) fn current() -> Self {
        static CURRENT: LazyLock<Build> =
            LazyLock::new(|| hash_executable().map_or(Build::UNKNOWN, Build));
        *CURRENT
    }

    /// Returns whether this is known to be the running program.
    pub(crate) fn is_current(self) -> bool {
        self != Self::UNKNOWN && self == Self::current()
    }

    /// Reads what [`fmt::Display`] has written. Any other text gives an unknown build.
    pub(crate) fn parse(text: &str) -> Self {
        u64::from_str_radix(text, 16).map_or(Self::UNKNOWN, Self)
    }
}

impl fmt::Display for Build {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

fn hash_executable() -> io::Result<u64> {
    // On Linux, this link leads to the running program even after a compiler has replaced its file.
    let mut file = File::open("/proc/self/exe").or_else(|_| File::open(env::current_exe()?))?;
    let mut hasher = blake3::Hasher::new();
    let mut buffer = vec![0; 1 << 16];
    loop {
        match file.read(&mut buffer)? {
            0 => break,
            length => hasher.update(&buffer[..length]),
        };
    }
    let start = *hasher.finalize().as_bytes().first_chunk().expect("a hash has 32 bytes");
    Ok(u64::from_be_bytes(start))
}
