//! Why a process does not start with its settings. Each error names the file or the variable. Most also name the key
//! and the next step.

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SettingsError {
    /// The settings file or the secret's file cannot be read, or its content is malformed.
    #[error("{path}: {reason}.")]
    File { path: String, reason: String },
    /// A misspelt key or table. `hint` is the nearest key, in the syntax of the file or variable `origin`.
    #[error("{origin}: there is no setting `{key}`. Did you mean `{hint}`? All settings are in config/default.toml.")]
    UnknownKey { key: String, origin: String, hint: String },
    /// A key that an earlier release had. `remedy` names its replacement.
    #[error("{origin}: the setting `{key}` no longer exists. {remedy}.")]
    DeletedKey { key: String, origin: String, remedy: &'static str },
    /// A variable that looks like a setting, and would be ignored.
    #[error("variable {name}: a setting's variable begins with LOCKSTEP__ in capitals. Write {hint}, or unset it.")]
    MisspeltVariable { name: String, hint: String },
    /// A required key is not set.
    #[error("{origin}: `{key}` is missing. Set it to {allowed}.")]
    Missing { key: String, origin: String, allowed: String },
    /// A value has the wrong type or form, or is out of range. `allowed` includes the unit.
    #[error("{origin}: `{key}` is {found}. Set it to {allowed}.")]
    Invalid { key: String, origin: String, allowed: String, found: String },
}
