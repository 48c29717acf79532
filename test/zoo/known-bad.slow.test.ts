import { testKnownBad } from './known-bad.ts';

testKnownBad('others');
