/** The first page of a site with lessons. */
import type { CourseEntry } from './lesson.ts';

export const courseTitle = 'Distributed systems, hands on';

export function CourseView({ course }: { readonly course: readonly CourseEntry[] }) {
  return (
    <>
      <h1>{courseTitle}</h1>
      <p class="prose">
        In a distributed system, several computers work together over a network. Computers crash, and networks
        lose and delay messages. In each lesson you make a prediction, watch real code run in slow motion, and
        then break it yourself. You need no previous knowledge.
      </p>
      <ol class="course">
        {course.map(({ name, title, question }) => (
          <li key={name}>
            <a href={`${name}.html`}>
              <b>{title}</b> <span>{question}</span>
            </a>
          </li>
        ))}
      </ol>
    </>
  );
}
