//! Reads and replaces the sections of the caller's sidebar.

use actix_web::http::Method;
use lockstep_chat::{Invalid, Label, ReadSidebar, SaveSidebar, Section, Sidebar};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Id;
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use utoipa::ToSchema;

const PATH: &str = "/v1/me/sidebar";
const SECTIONS_MAX: usize = 50;
const CHANNELS_MAX: usize = 2_000;

parameters! {
    /// Reads the sections of the caller's sidebar.
    pub(super) struct Get {}

    /// Replaces the sections of the caller's sidebar, unless another device has changed them.
    pub(super) struct Save {}
}

#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = SidebarSection)]
struct SectionJson {
    /// The client chooses it. The web app has the sections `favourites`, `channels` and `direct`.
    id: String,
    /// Null for a section that the client names itself.
    name: Option<String>,
    /// The keys of its conversations.
    #[serde(default)]
    channels: Vec<String>,
    #[serde(default)]
    folded: bool,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = Sidebar)]
pub(super) struct SidebarJson {
    /// At most 50, with 2,000 conversations. A conversation is in one section only.
    sections: Vec<SectionJson>,
    /// Null before the first write. A write sends the one that it has read.
    revision: Option<String>,
}

impl JsonBody for SidebarJson {
    const EXAMPLE: &str = r#"{"sections": [{"id": "favourites", "channels": ["general"]}], "revision": null}"#;
}

impl From<Section> for SectionJson {
    fn from(Section { id, name, channels, is_folded }: Section) -> Self {
        let channels = channels.iter().map(ToString::to_string).collect();
        Self { id: id.to_string(), name: name.map(|name| name.to_string()), channels, folded: is_folded }
    }
}

impl From<Sidebar> for SidebarJson {
    fn from(Sidebar { sections, revision }: Sidebar) -> Self {
        let sections = sections.into_iter().map(SectionJson::from).collect();
        Self { sections, revision: revision.map(|at| at.to_string()) }
    }
}

impl SectionJson {
    fn parse(&self) -> Result<Section, ApiError> {
        Ok(Section {
            id: Label::new(&self.id).map_err(|invalid| Invalid::new("id", invalid.reason))?,
            name: names::line("name", self.name.as_deref(), Label::new)?,
            channels: self.channels.iter().map(|key| names::channel(key)).collect::<Result<_, _>>()?,
            is_folded: self.folded,
        })
    }
}

impl SidebarJson {
    fn parse(&self) -> Result<Sidebar, ApiError> {
        let count = self.sections.iter().map(|section| section.channels.len()).sum::<usize>();
        if self.sections.len() > SECTIONS_MAX || count > CHANNELS_MAX {
            return Err(Invalid::new("sections", "has at most 50 sections and 2,000 conversations; remove some").into());
        }
        let sections = self.sections.iter().map(SectionJson::parse).collect::<Result<Vec<_>, _>>()?;
        let ids = BTreeSet::from_iter(sections.iter().map(|section| &section.id));
        let channels = BTreeSet::from_iter(sections.iter().flat_map(|section| &section.channels));
        if ids.len() < sections.len() || channels.len() < count {
            return Err(Invalid::new("sections", "has an id or a conversation twice; leave one out").into());
        }
        Ok(Sidebar { sections, revision: self.revision.as_deref().map(names::id).transpose()? })
    }
}

impl Endpoint for Get {
    const SPEC: Spec = Spec::new("sidebar", Method::GET, PATH, Rights::Read);
    type Body = ();
    type Answer<'a> = SidebarJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let sidebar = context.read_own(ReadSidebar { user: context.me()? }).await?;
        Reply::of(&SidebarJson::from(sidebar))
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct SavedSidebar {
    revision: Id,
}

impl Endpoint for Save {
    const SPEC: Spec =
        Spec::new("save_sidebar", Method::PUT, PATH, Rights::All).errors(&[Code::ChangedMeanwhile]).answer_bytes(0);
    type Body = SidebarJson;
    type Answer<'a> = SavedSidebar;

    async fn handle(self, context: &Context<'_>, sidebar: SidebarJson) -> Answered<Self> {
        Reply::of(&SavedSidebar { revision: Id(context.write(SaveSidebar(sidebar.parse()?)).await?.at) })
    }
}
