//! Does with `rmcp` what `assistants.py` does with the clients in Python. It takes the same arguments.

use rmcp::model::{CallToolRequestParams, ProtocolVersion};
use rmcp::transport::StreamableHttpClientTransport;
use rmcp::transport::streamable_http_client::StreamableHttpClientTransportConfig;
use rmcp::{ClientLifecycleMode, ClientServiceExt};
use serde_json::json;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let url = std::env::args().nth(2).ok_or("give a name and an address")?;
    let config = StreamableHttpClientTransportConfig::with_uri(url).auth_header(std::env::var("TOKEN")?);
    let mode = ClientLifecycleMode::Discover { preferred_versions: vec![ProtocolVersion::V_2026_07_28] };
    let client = ().serve_with_lifecycle(StreamableHttpClientTransport::from_config(config), mode).await?;
    let tools = Vec::from_iter(client.list_all_tools().await?.into_iter().map(|tool| tool.name));
    let mut results = Vec::new();
    for (tool, arguments) in [
        ("read_channel", json!({ "channel": "general" })),
        ("send_message", json!({ "channel": "general", "text": "from rmcp" })),
    ] {
        let call = CallToolRequestParams::new(tool).with_arguments(serde_json::from_value(arguments)?);
        results.push(format!("{:?}", client.call_tool(call).await?));
    }
    println!("{}", json!({ "tools": tools, "results": results }));
    client.cancel().await?;
    Ok(())
}
