//! The kinds of fault that `fuzz` can leave out. `faxsim fuzz --help` says what each covers.

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum FaultClass {
    Crash,
    PermanentCrash,
    CrashWithinStep,
    Pause,
    Drain,
    Modem,
    Line,
    Disk,
    Rendering,
    SlowServer,
    Lan,
    Congestion,
    Partition,
    MessageLoss,
    MessageDuplication,
    MessageDelay,
    Trunk,
    FaxMachine,
    Office,
    ClockSkew,
    AddedServer,
}

crate::scenario::content_hash::has_content!(hashed FaultClass);

impl FaultClass {
    /// In the order of the variants.
    pub(crate) const NAMES: [(&str, Self); 21] = [
        ("crash", Self::Crash),
        ("permanent-crash", Self::PermanentCrash),
        ("crash-within-step", Self::CrashWithinStep),
        ("pause", Self::Pause),
        ("drain", Self::Drain),
        ("modem", Self::Modem),
        ("line", Self::Line),
        ("disk", Self::Disk),
        ("rendering", Self::Rendering),
        ("slow-server", Self::SlowServer),
        ("lan", Self::Lan),
        ("congestion", Self::Congestion),
        ("partition", Self::Partition),
        ("message-loss", Self::MessageLoss),
        ("message-duplication", Self::MessageDuplication),
        ("message-delay", Self::MessageDelay),
        ("trunk", Self::Trunk),
        ("fax-machine", Self::FaxMachine),
        ("office", Self::Office),
        ("clock-skew", Self::ClockSkew),
        ("added-server", Self::AddedServer),
    ];

    pub(crate) const fn name(self) -> &'static str {
        Self::NAMES[self as usize].0
    }

    /// Joins the names, as `--without` takes them.
    pub(crate) fn list(kinds: &[Self]) -> String {
        kinds.iter().map(|kind| kind.name()).collect::<Vec<_>>().join(",")
    }
}
