//! The servers, lines and channels of a site, as counts.

/// The priced items of a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Equipment {
    pub(crate) servers: u32,
    /// The lines of all servers.
    pub(crate) lines: u32,
    /// The channels of all trunks.
    pub(crate) channels: u32,
}

impl Equipment {
    /// Counts all lines and channels.
    pub(crate) const fn total(self) -> u32 {
        self.lines + self.channels
    }
}

/// The lines of a server, or the channels of a trunk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PartSize {
    pub(crate) name: String,
    /// "lines" or "channels".
    pub(crate) key: &'static str,
    pub(crate) size: u32,
}
