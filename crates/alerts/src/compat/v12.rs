//! Cluster version 12, of release 0.5.0. It knows no members, no silences that end, and no answer to several alerts.

use lockstep_chat::{
    ActOnAlert, AlertAct, AlertId, AlertList, AlertSignal, AlertsAnswer, AnswerAlerts, DeviceNews, OpenAlerts, Proof,
    ReadAlerts, ReadOpenAlerts, ReportAlert, ReportAlertFrom, UserName,
};
use lockstep_gateway::compat::if_supported;
use lockstep_gateway::endpoint::Context;
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::headers;
use lockstep_gateway::service::{ClientService, own_bot};

/// Version 12 takes each firing of an ended instance for a late copy.
pub(crate) async fn report(service: &ClientService, sent: ReportAlertFrom) -> Result<Option<AlertId>, ApiError> {
    let caller = own_bot::caller();
    if let Some(alert) = if_supported(service.write_by(&caller, sent.clone()).await)? {
        return Ok(alert);
    }

    let ReportAlertFrom { mut report, roster } = sent;
    if roster.is_cut && report.signal == AlertSignal::Resolve {
        report.signal = AlertSignal::Ping;
    }
    Ok(service.write_by(&caller, ReportAlert { report }).await?)
}

/// For the holder of a ring's token. Version 12 acknowledges one alert at a time.
pub(crate) async fn acknowledge(
    service: &ClientService,
    user: &UserName,
    answer: AlertsAnswer,
) -> Result<(), ApiError> {
    let owner = || headers::scoped_key(user.clone(), None);
    let all = AnswerAlerts { answer: answer.clone().into() };
    if if_supported(service.write_past_aborts(owner()?, Proof::Operator, all).await)?.is_none() {
        for alert in answer.alerts {
            let act = Box::new(AlertAct::Acknowledge { way: answer.way, device: answer.device, ring: answer.seen });
            service.write_past_aborts(owner()?, Proof::Operator, ActOnAlert { alert, act }).await?;
        }
    }
    Ok(())
}

/// Version 12 has no news that could keep the alert open.
pub(crate) async fn resolve(context: &Context<'_>, alert: AlertId, answer: AlertsAnswer) -> Result<(), ApiError> {
    let act = Box::new(AlertAct::Resolve { way: answer.way });
    if if_supported(context.write_past_aborts(AnswerAlerts { answer: answer.into() }).await)?.is_none() {
        context.write_past_aborts(ActOnAlert { alert, act }).await?;
    }
    Ok(())
}

/// Version 12 gives the newest alerts first, and no revision.
pub(crate) async fn open_alerts(context: &Context<'_>, read: ReadOpenAlerts) -> Result<OpenAlerts, ApiError> {
    let newest = ReadAlerts { list: AlertList::Open, team: read.team, before: read.after, limit: read.limit };
    match if_supported(context.read(read).await)? {
        Some(found) => Ok(found),
        None => Ok(OpenAlerts { page: context.read(newest).await?, ..OpenAlerts::default() }),
    }
}

/// Version 12 stores a receipt without its ring.
pub(crate) async fn note_device(
    news: DeviceNews,
    write: impl AsyncFn(DeviceNews) -> Result<(), ServiceError>,
) -> Result<(), ServiceError> {
    if if_supported(write(news.clone()).await)?.is_none()
        && let DeviceNews::RangAndShown { alert, receipt, .. } = news
    {
        write(DeviceNews::Rang { receipt: Some((alert, receipt)) }).await?;
    }
    Ok(())
}
