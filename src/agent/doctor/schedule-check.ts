// Names the scheduled jobs whose last run has failed or was lost. That is a fault of the application and not
// of the cluster, so it is a note: scripts that wait for a healthy cluster go on.

import { failingOf, resultText, scheduleTexts, unrecordedText } from '../activity/schedule-text.ts'
import type { Survey } from '../http/activity-shapes.ts'
import type { Finding } from '../http/shapes.ts'
import { listed, plural, visible } from '../terminal/text.ts'
import { ageText } from '../terminal/time.ts'
import { good, note } from './findings.ts'

const FIX =
  'the log of that member has the error of a failed run; run a lost one by hand, and consider takeOver; `hearsay jobs` shows the last success'
const FIX_UNRECORDED =
  'before you repeat a run, look for it in the logs of those members; update them to have their runs recorded'

export function checkSchedules(survey: Survey): readonly Finding[] {
  const { ago } = scheduleTexts(survey, ageText)
  const texts = failingOf(survey).map(
    ({ name, last }) =>
      `${visible(name)} ${resultText(last)} on ${visible(last.member)} (${ago(last)})`,
  )
  const gap = unrecordedText(survey)
  if (texts.length > 0 && gap !== undefined)
    return [
      note('schedule', `the last recorded run of ${listed(texts, 5)}; ${gap}`, FIX_UNRECORDED),
    ]
  if (texts.length > 0) return [note('schedule', `the last run of ${listed(texts, 5)}`, FIX)]
  const count = survey.schedules?.length ?? 0
  if (count === 0) return []
  const result = gap ? `no last recorded run has failed; ${gap}` : 'no last run has failed'
  return [good('schedule', `${plural(count, 'scheduled job')}, and ${result}`)]
}
