//! The composer: formats, drafts on several devices, and commands.
