// Asks the living members for their reports of requests, topics, jobs and queues.

import * as v from 'valibot'
import { releaseAt } from '../../core/base/releases.ts'
import { hearsayVersion } from '../../core/index.ts'
import { activityOf, REPORT_REQUEST } from '../../host/activity/activity.ts'
import type { Node } from '../../host/api/node-api.ts'
import type { Waiting } from '../../host/api/waiting-api.ts'
import { report, type Survey } from '../http/activity-shapes.ts'

/** Each question needs a connection. */
const ASKED_MAX = 256

export async function surveyOf(node: Node, prefix: string, waiting: Waiting): Promise<Survey> {
  // The own report comes first, so that its queues do not show the questions.
  const own = activityOf(node)?.report(prefix)
  const members = own === undefined ? [] : [{ member: node.name, ...own }]
  const survey: Survey = { members, silent: [], cannotSay: [], notAsked: [] }
  const asked: string[] = []
  const others = node.members({ status: ['alive', 'suspect'] }).filter(({ self }) => !self)
  for (const { name, meta } of others.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    if (!releaseAt(hearsayVersion(meta)).reportsActivity) survey.cannotSay.push(name)
    else if (asked.length < ASKED_MAX) asked.push(name)
    else survey.notAsked.push(name)
  }
  const ask = async (member: string) => {
    try {
      const { text } = await node.request(member, REPORT_REQUEST, prefix, waiting)
      survey.members.push({ member, ...v.parse(report, JSON.parse(text)) })
    } catch {
      survey.silent.push(member)
    }
  }
  await Promise.all(asked.map(ask))
  survey.members.sort((a, b) => (a.member < b.member ? -1 : 1))
  survey.silent.sort()
  return survey
}
